# Three nodes with one configuration. From the root of the repository:
#   export NODEGROUPS_KEY=$(dotnet run -c Release --project samples/StandaloneNode -- --create-key)
#   export OPERATOR_PASSWORD=$(openssl rand -hex 16)
#   docker compose -f samples/Deployment/compose.yaml up --build
# The live page is http://127.0.0.1:8080/cluster, for the user "operator" with that password.
name: orders
services:
  web:
    build:
      context: ../..
      dockerfile: samples/Deployment/Dockerfile
    init: true # as process 1, .NET could not abort
    deploy:
      replicas: 3
    environment:
      NodeGroups__Listen: 0.0.0.0:7400
      NodeGroups__Seeds: web:7400 # the name has the addresses of all three
      NodeGroups__MinimumMembers: 2
      NodeGroups__DataFolder: /var/lib/orders # shared values survive a restart of all three
      NodeGroups__Security__Key: ${NODEGROUPS_KEY:?The first lines of compose.yaml make a key}
      OperatorPassword: ${OPERATOR_PASSWORD:-} # without one, the live page is closed
    ports:
      - 127.0.0.1:8080-8082:8080
    volumes:
      - /var/lib/orders # without a name, so that each replica has its own; after "down", they start empty
    restart: on-failure
    stop_grace_period: 40s # longer than the host's ShutdownTimeout
