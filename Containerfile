# A container image of the service, built only from this source tree:
#
#   podman build -t migrator .        or: docker build -f Containerfile -t migrator .
#   podman run -d --name migrator -p 127.0.0.1:8420:8420 -e MIGRATOR_TOKEN \
#     -v ./migrations.yaml:/etc/migrator/migrations.yaml:ro -v migrator:/var/lib/migrator migrator
#   podman exec migrator migrator status
#
# The service reaches remote nodes over SSH. Put the keys and known_hosts in /var/lib/migrator/.ssh.
# To access nodes with docker or kubectl, add those tools in an image that is based on this one.
ARG GO_VERSION=1.26
ARG DEBIAN=bookworm

FROM docker.io/library/golang:${GO_VERSION}-${DEBIAN} AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN make install PREFIX=/installed

FROM docker.io/library/debian:${DEBIAN}-slim
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /installed /usr/local
COPY cmd/migrator/unfilled.yaml /etc/migrator/migrations.yaml
RUN useradd --uid 8420 --user-group --home-dir /var/lib/migrator --no-create-home --shell /usr/sbin/nologin migrator \
	&& install -d -o migrator -g migrator -m 0700 /var/lib/migrator
USER migrator
WORKDIR /var/lib/migrator
VOLUME /etc/migrator /var/lib/migrator
# On a non-loopback address, the service requires MIGRATOR_TOKEN or users in migrations.yaml.
ENV MIGRATOR_LISTEN=0.0.0.0:8420
EXPOSE 8420
ENTRYPOINT ["migrator"]
CMD ["serve", "--config", "/etc/migrator/migrations.yaml", "--data", "/var/lib/migrator"]
