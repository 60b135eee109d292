# The build needs the folder "packages", which README.md shows how to fill. Without Compose:
#   docker build -t orders:1 .
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish -c Release -o /app -p:PublishReadyToRun=true

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
ENV ASPNETCORE_HTTP_PORTS=8080
EXPOSE 7400 8080
# A new volume takes the owner of its folder.
RUN install -d -o $APP_UID -m 700 /var/lib/orders /var/lib/orders-shared
USER $APP_UID
ENTRYPOINT ["dotnet", "Deployment.dll"]
