<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.logkv</groupId>
        <artifactId>logkv-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>logkv</artifactId>
    <name>LogKV engine</name>
    <description>The storage engine. It has no runtime dependencies other than the JDK.</description>

    <properties>
        <locales.skip>false</locales.skip>
        <!-- Every other module waits for this one. -->
        <forkCount>2</forkCount>
    </properties>

    <!-- Add only test or provided dependencies: the engine has no runtime dependencies. Tests that
         need the simulated file system are in tests/engine, because testkit depends on the engine
         and Maven does not allow cycles. -->
</project>
