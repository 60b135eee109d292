# Three instances behind a proxy. README.md has the commands.
name: orders
services:
  proxy:
    image: nginx:stable
    ports:
      - 127.0.0.1:8080:80 # add HTTPS to nginx.compose.conf before you open it to other machines
    volumes:
      - ./nginx.compose.conf:/etc/nginx/conf.d/default.conf:ro
    restart: unless-stopped
  web:
    build: .
    init: true # as process 1, .NET could not abort
    deploy:
      replicas: 3
    environment:
      NodeGroups__Listen: 0.0.0.0:7400
      NodeGroups__MinimumMembers: 2
      NodeGroups__SeedsFolder: /var/lib/orders-shared/seeds # instances find each other here, and save sessions
      NodeGroups__DataFolder: /var/lib/orders # shared values survive a restart of all three
      NodeGroups__Security__KeyFile: /run/secrets/nodegroups
      KeyRingFolder: /var/lib/orders-shared/keys
      ASPNETCORE_FORWARDEDHEADERS_ENABLED: "true" # trusts any sender, so publish no port of this service
      OperatorPassword: ${OPERATOR_PASSWORD:-} # without one, the live page is closed
    secrets:
      - source: nodegroups
        uid: "1654" # the image's user
        gid: "1654"
        mode: 0400
    volumes:
      - /var/lib/orders # without a name, so that each replica has its own; after "down", they start empty
      - shared:/var/lib/orders-shared
    restart: unless-stopped # also after a reboot
    stop_grace_period: 40s # longer than the host's ShutdownTimeout
secrets:
  nodegroups:
    # Compose copies this value from .env into a file of each container. A mounted file would keep its owner on this
    # machine, whom Docker Desktop and rootless Docker do not map to the image's user.
    environment: CLUSTER_KEY
volumes:
  shared:
