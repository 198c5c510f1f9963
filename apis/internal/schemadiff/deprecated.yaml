# The deprecated fields, by the file name of their definition. A field can be removed after a release
# has listed it here. For example:
#
#   tenants.yaml: ["v1alpha1.spec.logins[].secretName"]
{}
