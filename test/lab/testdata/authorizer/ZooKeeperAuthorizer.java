package example;

/** Like a vendor's authorizer, it works only with ZooKeeper. */
public class ZooKeeperAuthorizer extends kafka.security.authorizer.AclAuthorizer {}
