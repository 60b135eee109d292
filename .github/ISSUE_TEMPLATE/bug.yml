name: Bug report
description: Report behaviour that differs from the manual, or that is worse than in an earlier version.
body:
  - type: markdown
    attributes:
      value: |
        **Do not paste a cluster key or a private key.** A cluster key starts with `ngkey1_`, and anyone who has it can
        act as a member of your cluster. Remove keys from settings, environment variables and command lines.

        To report a vulnerability, follow `SECURITY.md` instead of using this form.

  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Say what you did, what you expected, and what happened instead. Include the options that you set.
    validations:
      required: true

  - type: input
    id: version
    attributes:
      label: Version of NodeGroups
      description: "`dotnet list package` shows it. If your instances have different versions, list all of them."
      placeholder: 0.1.3024
    validations:
      required: true

  - type: input
    id: platform
    attributes:
      label: Platform
      description: Name the operating system, the version of .NET, and how the instances are hosted.
      placeholder: Debian 13 on x64, .NET 10, Kubernetes
    validations:
      required: true

  - type: input
    id: instances
    attributes:
      label: Number of instances
      placeholder: "3"
    validations:
      required: true

  - type: textarea
    id: log-events
    attributes:
      label: Log event IDs
      description: >-
        Paste the warnings and errors of the categories that start with `NodeGroups`, with their event IDs and the
        instance that logged them. `docs/reference/warnings.md` explains each ID.
      render: text

  - type: textarea
    id: status
    attributes:
      label: Output of nodegroups status
      description: >-
        If possible, run the command while the problem lasts. `docs/command.md` shows how to install it. The output
        contains the names and addresses of your nodes, so replace any that are confidential.
      render: text
