<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>dev.logkv</groupId>
        <artifactId>logkv-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>logkv-testkit</artifactId>
    <name>LogKV test kit</name>
    <description>Simulated file systems, a model store and generators, for the tests of every module.</description>

    <properties>
        <!-- Only LogKV's own tests use it. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- The launcher sets this. Maven includes test dependencies even in a build without tests. -->
        <testkit.skip>false</testkit.skip>
        <maven.main.skip>${testkit.skip}</maven.main.skip>
        <!-- Binds simulated mappings to their arenas. ALL-UNNAMED covers the class path. -->
        <test.jvm.args>--enable-native-access=ALL-UNNAMED</test.jvm.args>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv</artifactId>
        </dependency>
    </dependencies>
</project>
