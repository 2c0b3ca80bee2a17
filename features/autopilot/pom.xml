<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.mainstay</groupId>
    <artifactId>mainstay-features</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>mainstay-autopilot</artifactId>
  <name>Mainstay: autopilot</name>
  <description>Decisions about moved and dead nodes, and about maintenance</description>

  <dependencies>
    <dependency>
      <groupId>dev.mainstay</groupId>
      <artifactId>mainstay-servers</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
