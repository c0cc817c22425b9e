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

    <artifactId>logkv-lz4</artifactId>
    <name>LogKV LZ4</name>
    <description>LZ4 compression for LogKV's table blocks, in pure Java.</description>

    <properties>
        <logkv.java>21</logkv.java>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv</artifactId>
        </dependency>
        <!-- The tests compare the encoder and the decoder with it. -->
        <dependency>
            <groupId>at.yawk.lz4</groupId>
            <artifactId>lz4-java</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-testkit</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
