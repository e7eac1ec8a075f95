# Run 'make build' first, then: docker build -t lbkube integrations/kubernetes
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}
COPY target/lbkube /opt/lbkube
USER 65532:65532
EXPOSE 7410
ENTRYPOINT ["/opt/lbkube/bin/lbkube"]
