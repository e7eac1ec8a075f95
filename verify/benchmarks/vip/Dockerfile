# The peer of bench-vip: keepalived, and HAProxy in TCP mode.
FROM quorumlb/base
RUN apt-get update && apt-get install -y --no-install-recommends keepalived haproxy iputils-ping && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY haproxy.cfg keepalived.conf leastconn.cfg /opt/lab/
# cluster-compose/down removes containers with this label.
LABEL quorumlb.benchmark=vip
ENTRYPOINT ["haproxy", "-db", "-f", "/opt/lab/haproxy.cfg"]
