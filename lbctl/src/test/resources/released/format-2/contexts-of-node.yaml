current: node
contexts:
  node:
    endpoints: unix:/run/quorumlb/api.sock,https://172.30.0.12:7403,https://172.30.0.13:7403
    tls-ca: /etc/quorumlb/access/ca.crt
    tls-cert: /etc/quorumlb/access/admin.crt
    tls-key: /etc/quorumlb/access/admin.key
