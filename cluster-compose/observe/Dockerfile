# Prometheus for `make up OBSERVE=1`. A separate image, because the lab does not otherwise need it.
FROM quorumlb/base
RUN apt-get update && apt-get install -y --no-install-recommends prometheus && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY prometheus.yaml /opt/lab/
ENTRYPOINT ["prometheus", "--config.file=/opt/lab/prometheus.yaml", "--web.user-assets=/opt/docs", "--web.external-url=http://172.30.0.20:9090", "--storage.tsdb.path=/var/lib/prometheus", "--web.listen-address=172.30.0.20:9090"]
