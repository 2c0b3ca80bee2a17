<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>mainstay-ssh</artifactId>
  <name>Mainstay: ssh</name>
  <description>The transport port and its MINA adapter</description>

  <properties>
    <!-- As in the program. The tests of other modules cover MINA's default, which users of the library get. -->
    <short.run>-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.apache.sshd.security.registrars=dev.mainstay.ssh.mina.crypto.JdkCryptography</short.run>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.sshd</groupId>
      <artifactId>sshd-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcutil-jdk18on</artifactId>
    </dependency>
  </dependencies>
</project>
