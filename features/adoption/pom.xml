<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.mainstay</groupId>
    <artifactId>mainstay-features</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>mainstay-adoption</artifactId>
  <name>Mainstay: adoption</name>
  <description>Adopting and releasing a kubeadm cluster</description>
</project>
