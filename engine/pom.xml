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
    <description>The store itself; no runtime dependency but the JDK.</description>

    <properties>
        <locales.skip>false</locales.skip>
    </properties>

    <!-- Nothing but test and provided scope may ever stand here: the engine has no runtime
         dependency. Tests that need the simulated file system live in engine-tests, because
         testkit depends on the engine and Maven allows no cycle. -->
</project>
