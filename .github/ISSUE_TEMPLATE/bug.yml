name: Something does not work
description: A claim or managed resource does not do what the documentation says
labels: [bug]
body:
- type: markdown
  attributes:
    value: >-
      Do not paste the content of a Secret. docs/reference/reasons.md has a row for each condition reason: look there first. A vulnerability is reported as SECURITY.md
      says.
- type: input
  id: versions
  attributes:
    label: Versions
    description: Of the packages, Crossplane, Kubernetes, and of PostgreSQL, OpenBao, External Secrets or the on-call server, as far as they are concerned
  validations: {required: true}
- type: textarea
  id: object
  attributes:
    label: The object
    description: "`kubectl get KIND NAME -n NAMESPACE -o yaml` of the claim and of the managed resource that is not Ready, with its events (`kubectl describe`)"
    render: yaml
  validations: {required: true}
- type: textarea
  id: happened
  attributes:
    label: What happened, and what should have
    description: In which order; the state of the external server (owner of the database, metadata of the KV secret, list of teams)
  validations: {required: true}
- type: textarea
  id: logs
  attributes:
    label: Log of the provider
    description: Lines about this object, with `--debug` if you can
    render: text
- type: dropdown
  id: harm
  attributes:
    label: Harm
    options: [none so far, a user is locked out, data or access was lost, the wrong people were or were not paged]
  validations: {required: true}
