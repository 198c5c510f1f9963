package consume

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

// TestAllSecretUses verifies each way in which a pod can use a Secret, correctly and with mistakes.
func TestAllSecretUses(t *testing.T) {
	item := func(keys ...string) (items []corev1.KeyToPath) {
		for _, k := range keys {
			items = append(items, corev1.KeyToPath{Key: k, Path: "files/" + k})
		}
		return items
	}
	volume := func(name string, optional *bool, keys ...string) corev1.Volume {
		return corev1.Volume{Name: "v", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: name, Optional: optional,
			Items: item(keys...)}}}
	}
	projected := func(name string, optional *bool, keys ...string) corev1.Volume {
		return corev1.Volume{Name: "v", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
			{ConfigMap: &corev1.ConfigMapProjection{}},
			{Secret: &corev1.SecretProjection{LocalObjectReference: corev1.LocalObjectReference{Name: name}, Optional: optional, Items: item(keys...)}},
		}}}}
	}
	container := func(c corev1.Container) corev1.PodSpec {
		c.Name = "api"
		return corev1.PodSpec{Containers: []corev1.Container{c}}
	}
	env := func(e corev1.EnvVar) corev1.PodSpec { return container(corev1.Container{Env: []corev1.EnvVar{e}}) }
	from := func(e corev1.EnvFromSource) corev1.PodSpec {
		return container(corev1.Container{EnvFrom: []corev1.EnvFromSource{e}})
	}
	files := func(v corev1.Volume, mounts ...corev1.VolumeMount) corev1.PodSpec {
		p := container(corev1.Container{VolumeMounts: append([]corev1.VolumeMount{{Name: "v", MountPath: "/all"}}, mounts...)})
		p.Volumes = []corev1.Volume{v}
		return p
	}
	pull := func(name string) corev1.PodSpec {
		return corev1.PodSpec{ImagePullSecrets: []corev1.LocalObjectReference{{Name: name}}}
	}
	password := fromSecret("PW", secret, "password")

	use := func(path string, form string, restart bool, reasons ...contract.Reason) Use {
		return Use{Path: path, Form: form, NeedsRestart: restart, Reasons: reasons}
	}
	asVolume := use("volumes[v].secret", FormVolume, false)
	none := []Use{}
	cases := map[string]struct {
		pod  corev1.PodSpec
		want []Use
	}{
		"variable": {pod: env(password), want: []Use{use("containers[api].env[PW]", FormEnv, true)}},
		"optional variable": {
			pod:  env(optionally(fromSecret("PW", secret, "password"))),
			want: []Use{use("containers[api].env[PW]", FormEnv, true, contract.ReasonOptionalReferenceNotAllowed)},
		},
		"optional variable for an optional key": {
			pod: env(optionally(fromSecret("PORT", secret, "port"))), want: []Use{use("containers[api].env[PORT]", FormEnv, true)},
		},
		"variable with a missing key": {
			pod: env(fromSecret("PW", secret, "passwort")), want: []Use{use("containers[api].env[PW]", FormEnv, true, contract.ReasonKeyNotFound)},
		},
		"variable from another Secret": {pod: env(fromSecret("PW", secret+"-old", "password")), want: none},
		"inline value":                 {pod: env(corev1.EnvVar{Name: "password", Value: "hunter2"}), want: none},
		"envFrom":                      {pod: from(allOf(secret, "X_", nil)), want: []Use{use("containers[api].envFrom[0]", FormEnvFrom, true)}},
		"optional envFrom": {
			pod: from(allOf(secret, "", ptr(true))), want: []Use{use("containers[api].envFrom[0]", FormEnvFrom, true, contract.ReasonOptionalReferenceNotAllowed)},
		},
		"envFrom with an invalid prefix": {
			pod: from(allOf(secret, "x-", nil)), want: []Use{use("containers[api].envFrom[0]", FormEnvFrom, true, contract.ReasonKeyNotPortable)},
		},
		"envFrom of another Secret": {pod: from(allOf("shop", "", nil)), want: none},
		"volume":                    {pod: files(volume(secret, nil)), want: []Use{asVolume}},
		"optional volume": {
			pod: files(volume(secret, ptr(true))), want: []Use{use("volumes[v].secret", FormVolume, false, contract.ReasonOptionalReferenceNotAllowed)},
		},
		"volume of another Secret":    {pod: files(volume("shop", nil)), want: none},
		"items with the required key": {pod: files(volume(secret, nil, "password")), want: []Use{asVolume}},
		"items without the required key": {
			pod: files(volume(secret, nil, "port")), want: []Use{use("volumes[v].secret", FormVolume, false, contract.ReasonKeyNotProjected)},
		},
		"items with a missing key": {
			pod: files(volume(secret, nil, "password", "user")), want: []Use{use("volumes[v].secret", FormVolume, false, contract.ReasonKeyNotFound)},
		},
		"projected volume": {pod: files(projected(secret, nil)), want: []Use{use("volumes[v].projected.sources[1]", FormProjected, false)}},
		"optional projected volume without the required key": {
			pod: files(projected(secret, ptr(true), "port")), want: []Use{use("volumes[v].projected.sources[1]", FormProjected, false, contract.ReasonKeyNotProjected,
				contract.ReasonOptionalReferenceNotAllowed)},
		},
		"projected volume of another Secret": {pod: files(projected("shop", nil)), want: none},
		"subPath": {
			pod: files(volume(secret, nil), corev1.VolumeMount{Name: "v", SubPath: "password"}), want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true),
				asVolume},
		},
		"subPath of a missing key": {
			pod:  files(volume(secret, nil), corev1.VolumeMount{Name: "v", SubPath: "passwort"}),
			want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true, contract.ReasonKeyNotFound), asVolume},
		},
		"subPath of an item": {
			pod:  files(volume(secret, nil, "password"), corev1.VolumeMount{Name: "v", SubPath: "files/password"}),
			want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true), asVolume},
		},
		"subPath of a directory": {
			pod:  files(volume(secret, nil, "password"), corev1.VolumeMount{Name: "v", SubPath: "files/"}),
			want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true), asVolume},
		},
		"subPath of a renamed key": {
			pod:  files(volume(secret, nil, "password"), corev1.VolumeMount{Name: "v", SubPath: "password"}),
			want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true, contract.ReasonKeyNotFound), asVolume},
		},
		"subPathExpr": {
			pod: files(volume(secret, nil), corev1.VolumeMount{Name: "v", SubPathExpr: "$(X)"}), want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true),
				asVolume},
		},
		"subPath of another volume": {pod: files(volume("shop", nil), corev1.VolumeMount{Name: "v", SubPath: "password"}), want: none},
		"subPath of another source": {
			pod: files(projected(secret, nil), corev1.VolumeMount{Name: "v", SubPath: "x"}), want: []Use{use("containers[api].volumeMounts[1]", FormSubPath, true),
				use("volumes[v].projected.sources[1]", FormProjected, false)},
		},
		"image pull secret":       {pod: pull(secret), want: []Use{use("imagePullSecrets[0]", FormImagePullSecret, false)}},
		"other image pull secret": {pod: pull("shop"), want: none},
		"init container": {
			pod:  corev1.PodSpec{InitContainers: []corev1.Container{{Name: "i", Env: []corev1.EnvVar{password}}}},
			want: []Use{use("initContainers[i].env[PW]", FormEnv, true)},
		},
		"init container without a reference": {pod: corev1.PodSpec{InitContainers: []corev1.Container{{Name: "i"}}}, want: none},
	}
	rules := []contract.Rule{{Name: "password"}, {Name: "port", Required: ptr(false)}}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := Uses(&tc.pod, Target{Secret: secret, Rules: rules, DataKeys: []string{"password", "port"}})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Uses(...): -want, +got:\n%s", diff)
			}
			// Without DataKeys, missing keys are unknown.
			for _, u := range Uses(&tc.pod, Target{Secret: secret, Rules: rules}) {
				for _, r := range u.Reasons {
					if r == contract.ReasonKeyNotFound && name != "subPath of a renamed key" {
						t.Errorf("Uses(...): %s has KeyNotFound without DataKeys", u.Path)
					}
				}
			}
		})
	}

	t.Run("inline value overrides envFrom", func(t *testing.T) {
		template := corev1.PodTemplateSpec{Spec: container(corev1.Container{
			Env:     []corev1.EnvVar{{Name: "password", Value: "hunter2"}},
			EnvFrom: []corev1.EnvFromSource{allOf(secret, "", nil)},
		})}
		got := Check(&template, Target{Secret: secret, Rules: rules})
		if diff := cmp.Diff([]Finding{{Path: "containers[api].env[password]", Reason: contract.ReasonEnvConflict}}, got.Findings); diff != "" {
			t.Errorf("Check(...): -want, +got:\n%s", diff)
		}
	})
}
