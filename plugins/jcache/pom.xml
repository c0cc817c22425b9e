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

    <artifactId>logkv-jcache</artifactId>
    <name>LogKV for JCache</name>
    <description>A JCache (JSR 107) provider with persistent caches, backed by LogKV.</description>

    <properties>
        <jcache.version>1.1.1</jcache.version>
        <junit4.version>4.13.2</junit4.version>
        <hamcrest1.version>1.3</hamcrest1.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv</artifactId>
        </dependency>
        <dependency>
            <groupId>javax.cache</groupId>
            <artifactId>cache-api</artifactId>
            <version>${jcache.version}</version>
        </dependency>

        <!-- The specification's TCK and its dependencies. -->
        <dependency>
            <groupId>javax.cache</groupId>
            <artifactId>cache-tests</artifactId>
            <version>${jcache.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>javax.cache</groupId>
            <artifactId>cache-tests</artifactId>
            <version>${jcache.version}</version>
            <classifier>tests</classifier>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>junit</groupId>
            <artifactId>junit</artifactId>
            <version>${junit4.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.hamcrest</groupId>
            <artifactId>hamcrest-library</artifactId>
            <version>${hamcrest1.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.vintage</groupId>
            <artifactId>junit-vintage-engine</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <!-- The address of the TCK's test server. -->
                        <org.jsr107.tck.support.server.address>127.0.0.1</org.jsr107.tck.support.server.address>
                        <!-- The classes that the TCK passes to unwrap. -->
                        <javax.cache.CacheManager>dev.logkv.LogKV</javax.cache.CacheManager>
                        <javax.cache.Cache>dev.logkv.Bucket</javax.cache.Cache>
                        <javax.cache.Cache.Entry>dev.logkv.jcache.CacheEntry</javax.cache.Cache.Entry>
                        <!-- The TCK needs JUnit 4; do not log that its engine is deprecated. -->
                        <junit.vintage.discovery.issue.reporting.enabled>false</junit.vintage.discovery.issue.reporting.enabled>
                    </systemPropertyVariables>
                </configuration>
                <executions>
                    <execution>
                        <id>default-test</id>
                        <configuration>
                            <dependenciesToScan>
                                <dependency>javax.cache:cache-tests</dependency>
                            </dependenciesToScan>
                            <excludes>
                                <!-- Annotations are implemented by a container, such as Spring. -->
                                <exclude>org/jsr107/tck/annotation/**</exclude>
                                <exclude>${omitted.classes}</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <!-- No module-info: the API jar has no module name to require. -->
                            <Automatic-Module-Name>dev.logkv.jcache</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Adds the tests of the recipes for Spring Boot and Hibernate, in src/hosts. -->
        <profile>
            <id>hosts</id>
            <properties>
                <spring-boot.version>4.2.1</spring-boot.version>
                <hibernate.version>7.4.18.Final</hibernate.version>
                <h2.version>2.6.260</h2.version>
            </properties>
            <dependencies>
                <dependency>
                    <groupId>org.springframework.boot</groupId>
                    <artifactId>spring-boot-starter-cache</artifactId>
                    <version>${spring-boot.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.hibernate.orm</groupId>
                    <artifactId>hibernate-jcache</artifactId>
                    <version>${hibernate.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>com.h2database</groupId>
                    <artifactId>h2</artifactId>
                    <version>${h2.version}</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-testCompile</id>
                                <configuration>
                                    <compileSourceRoots combine.children="append">
                                        <root>${project.basedir}/src/hosts/java</root>
                                    </compileSourceRoots>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
