package example;

public class KRaftAuthorizer extends org.apache.kafka.metadata.authorizer.StandardAuthorizer {}
