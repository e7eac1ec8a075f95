# Makes n3 of the flat lab a witness: make up LAYOUT=witness
services:
  n1:
    labels: {quorumlb.witness: n3}
    environment: {WITNESS: n3}
  n2:
    environment: {WITNESS: n3}
  n3:
    environment: {WITNESS: n3}
