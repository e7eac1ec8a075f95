# Nodes of a released version (verify/release/released-image): QUORUMLB_OVERRIDES=released make up. One of them is upgraded with its data by
# cluster-compose/compose up -d --no-deps n1
services:
  n1: &released {image: quorumlb/node-released}
  n2: *released
  n3: *released
