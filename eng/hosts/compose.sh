# shellcheck shell=bash
# The steps of guest.sh with Docker Compose. The guest reaches no registry, so it makes stand-ins for the base images.

set_up() {
  docker version --format 'Docker {{.Server.Version}}'
  docker compose version
  make_images
  follow compose-secrets
}

make_images() {
  tar -C base-image -c . | docker import - base
  docker build --quiet --tag mcr.microsoft.com/dotnet/aspnet:10.0 - <<'END'
FROM base
ENV APP_UID=1654 ASPNETCORE_HTTP_PORTS=8080 DOTNET_RUNNING_IN_CONTAINER=true
RUN groupadd --gid $APP_UID app && useradd --uid $APP_UID --gid $APP_UID --create-home app
END
  docker build --quiet --tag nginx:stable - <<'END'
FROM base
RUN rm /etc/nginx/sites-enabled/default && ln -sf /dev/stderr /var/log/nginx/error.log
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
END

  # This "dotnet publish" copies what was published outside the guest. It adds a source file, so that an edit changes
  # the image, and it fails if the secrets are in the build context.
  docker build --quiet --tag mcr.microsoft.com/dotnet/sdk:10.0 --file - published <<'END'
FROM base
COPY . /published
RUN printf '#!/bin/sh\n[ ! -e .env ] && ls packages/*.nupkg && cp -r /published /app && cp Program.cs /app\n' \
  >/usr/local/bin/dotnet && chmod +x /usr/local/bin/dotnet
END
}

deploy() {
  expect_new_containers compose-deploy
}

# expect_new_containers NAME: follows those commands of the README, which must replace all instances.
expect_new_containers() {
  local before
  before=$(list_instances)
  follow "$1"
  [ -z "$(comm -12 <(echo "$before") <(list_instances))" ]
}

list_instances() {
  docker ps --quiet --filter label=com.docker.compose.service=web | sort
}

# After "docker kill", the engine would leave the container stopped.
kill_instance() {
  local container
  container=$(list_instances | sed -n 1p)
  kill -KILL "$(docker inspect --format '{{.State.Pid}}' "$container")"
  await has_restarted "$container"
}

has_restarted() {
  [ "$(docker inspect --format '{{.RestartCount}}' "$1")" -gt 0 ]
}

replace_key() {
  local new
  new=$(as_user 'tools/nodegroups key new')
  as_user "sed -i 's/^CLUSTER_KEY=.*/CLUSTER_KEY=$new/' .env"
  print_logs
  expect_new_containers compose-recreate
  [ "$(docker exec "$(list_instances | sed -n 1p)" cat /run/secrets/nodegroups)" = "$new" ]
}

operator_password() {
  sed -n 's/^OPERATOR_PASSWORD=//p' "$orders/.env"
}

print_logs() {
  as_user 'docker compose logs --timestamps --no-color web'
}
