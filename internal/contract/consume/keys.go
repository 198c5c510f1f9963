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
			hasKey := func(ref volumeRef) bool { return ref.hasKey(key, m.SubPath) }
			if m.Name == v.Name && slices.ContainsFunc(volumeRefs(v, secret), hasKey) {
				return true
			}
		}
	}
	return false
}

// hasKey reports whether a volume with the Secret has the file of a key within a subPath.
func (r volumeRef) hasKey(key, subPath string) bool {
	if len(r.items) == 0 { // Without items, each key is a file with the name of the key.
		return isWithin(key, subPath)
	}
	return slices.ContainsFunc(r.items, func(i corev1.KeyToPath) bool { return i.Key == key && isWithin(i.Path, subPath) })
}

// isWithin reports whether a file is at or below a subPath. An empty subPath is the whole volume.
func isWithin(file, subPath string) bool {
	subPath = path.Clean(subPath)
	return subPath == "." || strings.HasPrefix(path.Clean(file)+"/", subPath+"/")
}
