package consume

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// HasVariable reports whether a container gets a key of a Secret as an environment variable.
func HasVariable(c corev1.Container, secret, key string) bool {
	return slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return refersToKey(e, secret, key) }) ||
		slices.ContainsFunc(c.EnvFrom, func(s corev1.EnvFromSource) bool { return s.SecretRef != nil && s.SecretRef.Name == secret })
}

func refersToKey(e corev1.EnvVar, secret, key string) bool {
	if e.ValueFrom == nil || e.ValueFrom.SecretKeyRef == nil {
		return false
	}
	return e.ValueFrom.SecretKeyRef.Name == secret && e.ValueFrom.SecretKeyRef.Key == key
}

// HasFile reports whether a container of a pod gets a key of a Secret as a file.
func HasFile(pod *corev1.PodSpec, c corev1.Container, secret, key string) bool {
	for _, v := range pod.Volumes {
		for _, m := range c.VolumeMounts {
			if m.Name == v.Name && slices.ContainsFunc(sources(v, secret), func(s source) bool { return s.hasKey(key, path.Clean(m.SubPath)) }) {
				return true
			}
		}
	}
	return false
}

// hasKey reports whether the file of a key is at or below a path of the volume.
func (s source) hasKey(key, subPath string) bool {
	items := s.items
	if len(items) == 0 {
		items = []corev1.KeyToPath{{Key: key, Path: key}}
	}
	return slices.ContainsFunc(items, func(i corev1.KeyToPath) bool {
		return i.Key == key && (subPath == "." || strings.HasPrefix(path.Clean(i.Path)+"/", subPath+"/"))
	})
}
