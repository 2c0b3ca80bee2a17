<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>mainstay-features</artifactId>
  <packaging>pom</packaging>
  <name>Mainstay: features</name>
  <description>What every feature outside the core depends on</description>

  <!-- A module may depend on those above it in this list. -->
  <modules>
    <module>volumes</module>
    <module>servers</module>
    <module>ingress</module>
    <module>addons</module>
    <module>autopilot</module>
    <module>adoption</module>
    <module>drill</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-cluster</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-bundle</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-endpoint</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
