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

    <artifactId>logkv-bom</artifactId>
    <packaging>pom</packaging>
    <name>LogKV BOM</name>
    <description>Aligns the versions of all LogKV libraries. Import it in dependencyManagement.</description>

    <!-- The published libraries. -->
    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-zstd</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-s3</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-encryption</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-kafka-streams</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-jcache</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-micrometer</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-server</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-cluster</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-lua</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
                <configuration>
                    <flattenMode>bom</flattenMode>
                    <pomElements>
                        <dependencies>remove</dependencies>
                        <properties>remove</properties>
                    </pomElements>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
