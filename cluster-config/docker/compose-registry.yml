# The three nodes of docker-compose.yml, for the `include` section of your own Compose file. It leaves out the other services,
# whose names, such as nginx and order, might conflict with yours. See docs/guides/chaos.md.
services:
  n1:
    extends: { file: ../../docker-compose.yml, service: n1 }
  n2:
    extends: { file: ../../docker-compose.yml, service: n2 }
  n3:
    extends: { file: ../../docker-compose.yml, service: n3 }

volumes:
  n1:
  n2:
  n3:
