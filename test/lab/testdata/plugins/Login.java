package example;

public class Login extends org.apache.kafka.common.security.plain.PlainLoginModule {}
