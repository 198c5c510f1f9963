package consume

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// Forms in which a pod uses a Secret.
const (
	FormEnv             = "Env"
	FormEnvFrom         = "EnvFrom"
	FormVolume          = "Volume"
	FormProjected       = "Projected"
	FormSubPath         = "SubPath"
	FormImagePullSecret = "ImagePullSecret"
)

// A Use is one reference of a pod to a Secret. Its Reasons are likely mistakes in that reference.
type Use = v1alpha1.WorkloadUse

// Uses returns all references of a pod to the Secret, sorted by path. It uses Secret, Rules and
// DataKeys of the target.
func Uses(pod *corev1.PodSpec, target Target) []Use {
	u := &uses{target: target, list: []Use{}}
	for i, s := range pod.ImagePullSecrets {
		if s.Name == target.Secret {
			u.add(fmt.Sprintf("imagePullSecrets[%d]", i), FormImagePullSecret, nil)
		}
	}
	for i, v := range pod.Volumes {
		for _, ref := range volumeRefs(v, target.Secret) {
			u.add(elementPath("volumes", i, v.Name)+ref.path, ref.form, u.volumeMistakes(ref))
		}
	}

	containers := newContainers("containers", pod.Containers, pod.Volumes)
	containers = append(containers, newContainers("initContainers", pod.InitContainers, pod.Volumes)...)
	for _, c := range containers {
		u.addVariables(c)
		u.addSubPaths(c)
	}
	slices.SortStableFunc(u.list, func(a, b Use) int { return cmp.Compare(a.Path, b.Path) })
	return u.list
}

// StartupUses returns the references through which a container reads a Secret only when it starts.
//
// These are variables and subPath mounts. Other mounted files count too, unless the annotation
// AnnotationReloadsSecrets of the Pod lists the Secret. For an init container they always count: it
// cannot reload them, and may have passed the values on.
func StartupUses(pod *corev1.Pod, c corev1.Container, secret string) []Use {
	mounted := slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(v corev1.Volume) bool {
		return !slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name })
	})
	all := Uses(&corev1.PodSpec{Containers: []corev1.Container{c}, Volumes: mounted}, Target{Secret: secret})
	reloadsFiles := slices.Contains(strings.Fields(pod.Annotations[v1alpha1.AnnotationReloadsSecrets]), secret) && !RunsOnce(&pod.Spec, c)
	if !reloadsFiles {
		return all
	}
	return slices.DeleteFunc(all, func(u Use) bool { return !u.NeedsRestart })
}

// RunsOnce reports whether a container is an init container, and not a sidecar.
func RunsOnce(pod *corev1.PodSpec, c corev1.Container) bool {
	sidecar := c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	return !sidecar && slices.ContainsFunc(pod.InitContainers, func(other corev1.Container) bool { return other.Name == c.Name })
}

type uses struct {
	target Target
	list   []Use
}

// mistakes says for each possible mistake of a reference whether the reference has it.
type mistakes map[contract.Reason]bool

func (u *uses) add(path string, form string, m mistakes) {
	// The kubelet does not update variables and subPath mounts of a running container.
	needsRestart := form == FormEnv || form == FormEnvFrom || form == FormSubPath
	maps.DeleteFunc(m, func(_ contract.Reason, found bool) bool { return !found })
	u.list = append(u.list, Use{Path: path, Form: form, NeedsRestart: needsRestart, Reasons: slices.Sorted(maps.Keys(m))})
}

// addVariables adds the references in env and envFrom of a container.
func (u *uses) addVariables(c *container) {
	for i, e := range c.Env {
		if e.ValueFrom == nil || e.ValueFrom.SecretKeyRef == nil || e.ValueFrom.SecretKeyRef.Name != u.target.Secret {
			continue
		}
		ref := e.ValueFrom.SecretKeyRef
		u.add(c.path+elementPath(".env", i, e.Name), FormEnv, mistakes{
			contract.ReasonOptionalReferenceNotAllowed: isTrue(ref.Optional) && u.anyRequired(func(key string) bool { return key == ref.Key }),
			contract.ReasonKeyNotFound:                 u.keyMissing(ref.Key),
		})
	}

	for i, source := range c.EnvFrom {
		if source.SecretRef == nil || source.SecretRef.Name != u.target.Secret {
			continue
		}
		u.add(fmt.Sprintf("%s.envFrom[%d]", c.path, i), FormEnvFrom, mistakes{
			contract.ReasonOptionalReferenceNotAllowed: isTrue(source.SecretRef.Optional) && slices.ContainsFunc(u.target.Rules, contract.Rule.IsRequired),
			contract.ReasonKeyNotPortable:              u.anyRequired(func(key string) bool { return !contract.PortableVariable(source.Prefix + key) }),
		})
	}
}

// addSubPaths adds the mounts of single files or directories. Uses adds the volumes themselves.
func (u *uses) addSubPaths(c *container) {
	for i, m := range c.VolumeMounts {
		volume, hasSubPath := c.volumeOf(m), m.SubPath != "" || m.SubPathExpr != ""
		if hasSubPath && len(volumeRefs(volume, u.target.Secret)) > 0 {
			u.add(fmt.Sprintf("%s.volumeMounts[%d]", c.path, i), FormSubPath, mistakes{contract.ReasonKeyNotFound: !u.hasPath(volume, m.SubPath)})
		}
	}
}

// volumeMistakes returns the reasons why a volume may not deliver the keys of the Secret.
func (u *uses) volumeMistakes(ref volumeRef) mistakes {
	return mistakes{
		contract.ReasonOptionalReferenceNotAllowed: isTrue(ref.optional) && slices.ContainsFunc(u.target.Rules, contract.Rule.IsRequired),
		contract.ReasonKeyNotProjected:             u.anyRequired(func(key string) bool { return !ref.hasKey(key, "") }),
		contract.ReasonKeyNotFound:                 slices.ContainsFunc(ref.items, func(i corev1.KeyToPath) bool { return u.keyMissing(i.Key) }),
	}
}

// hasPath reports whether a volume can have a file or directory at a path. It always has the
// empty path.
func (u *uses) hasPath(v corev1.Volume, subPath string) bool {
	if v.Projected != nil && len(v.Projected.Sources) > 1 {
		return true // Another source may have the path.
	}
	subPath = path.Clean(subPath)
	if subPath == "." {
		return true
	}
	for _, ref := range volumeRefs(v, u.target.Secret) {
		if len(ref.items) == 0 && !u.keyMissing(subPath) {
			return true // Without items, each key is a file with the name of the key.
		}
		for _, i := range ref.items {
			if isWithin(i.Path, subPath) && !u.keyMissing(i.Key) {
				return true
			}
		}
	}
	return false
}

func (u *uses) anyRequired(predicate func(key string) bool) bool {
	return slices.ContainsFunc(u.target.Rules, func(r contract.Rule) bool { return r.IsRequired() && predicate(r.Name) })
}

// keyMissing reports whether a key is known to be missing in the Secret.
func (u *uses) keyMissing(key string) bool {
	return u.target.DataKeys != nil && !slices.Contains(u.target.DataKeys, key)
}

// A volumeRef is a reference of a volume to the Secret. A projected volume can have several.
type volumeRef struct {
	path     string
	form     string
	items    []corev1.KeyToPath
	optional *bool
}

func volumeRefs(v corev1.Volume, secret string) []volumeRef {
	var s []volumeRef
	if v.Secret != nil && v.Secret.SecretName == secret {
		s = append(s, volumeRef{".secret", FormVolume, v.Secret.Items, v.Secret.Optional})
	}
	if v.Projected != nil {
		for i, p := range v.Projected.Sources {
			if p.Secret != nil && p.Secret.Name == secret {
				s = append(s, volumeRef{fmt.Sprintf(".projected.sources[%d]", i), FormProjected, p.Secret.Items, p.Secret.Optional})
			}
		}
	}
	return s
}
