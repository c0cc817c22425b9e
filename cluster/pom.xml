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

    <artifactId>logkv-cluster</artifactId>
    <name>LogKV cluster</name>
    <description>Replicates and shards a LogKV server with Apache Ratis.</description>

    <!-- No module descriptor: Ratis's jars split packages, so they must be on the class path. -->
    <properties>
        <!-- These tests mostly wait, for elections and for Ratis to close. -->
        <forkCount>2</forkCount>
        <test.jvm.args>--enable-native-access=ALL-UNNAMED</test.jvm.args>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-server</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-zstd</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-server</artifactId>
            <version>${ratis.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-grpc</artifactId>
            <version>${ratis.version}</version>
        </dependency>
        <!-- gRPC's classes have these annotations, and javac warns if it cannot read them. -->
        <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
            <version>${errorprone.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
            <version>1.5.1</version>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
