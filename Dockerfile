# One image holds both programs: /hub for an OCM hub, and /agent for its clusters. Build them on the host first, which is faster
# than compiling in a container:
#
#	make programs VERSION=v0.1.0
#	docker buildx build --platform linux/amd64,linux/arm64 --tag wheelwright/wheelwright:v0.1.0 .
FROM gcr.io/distroless/static-debian12:nonroot
# BuildKit sets this. With another builder, pass --build-arg TARGETARCH=amd64
ARG TARGETARCH
COPY bin/image/$TARGETARCH/hub bin/image/$TARGETARCH/agent /
# Numeric, because the kubelet cannot verify runAsNonRoot for a user name.
USER 65532:65532
