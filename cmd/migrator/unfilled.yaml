# The clusters of the service migrator. None is described yet.
#
# To add one, run these commands as your own user, with the brokers' zookeeper.connect:
#
#   migrator init --zookeeper zk1:2181,zk2:2181,zk3:2181/kafka --ssh USER
#   migrator preflight
#   migrator service install
#
# Every key is shown in /usr/share/doc/migrator/migrations.yaml.
