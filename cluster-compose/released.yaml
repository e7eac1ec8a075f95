# Runs the nodes from a released version (verify/release/released-image): QUORUMLB_OVERRIDES=released make up
# To upgrade one node and keep its data:
# cluster-compose/compose up -d --no-deps n1
services:
  n1: &released {image: quorumlb/node-released}
  n2: *released
  n3: *released
