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

    <artifactId>logkv-lua</artifactId>
    <name>LogKV scripts</name>
    <description>Runs the Lua scripts of a LogKV server.</description>

    <properties>
        <!-- The stack size is that of the server's threads. -->
        <test.jvm.args>--enable-native-access=ALL-UNNAMED -Xss8m</test.jvm.args>
    </properties>

    <!-- No module descriptor: the native libraries are resources of a jar that is not a module. -->
    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-server</artifactId>
        </dependency>
        <!-- luajava's build of Lua 5.1.5, with the read-only tables that Redis's sandbox needs. -->
        <dependency>
            <groupId>org.infinispan</groupId>
            <artifactId>infinispan-lua51-platform</artifactId>
            <version>${lua.version}</version>
            <classifier>natives-desktop</classifier>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-testkit</artifactId>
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
                        <!-- The server's drivers of redis-server are shared. -->
                        <id>default-testCompile</id>
                        <configuration>
                            <compileSourceRoots combine.children="append">
                                <root>${maven.multiModuleProjectDirectory}/server/src/test/java</root>
                            </compileSourceRoots>
                            <testIncludes>
                                <include>dev/logkv/build/**/*.java</include>
                                <include>dev/logkv/lua/**/*.java</include>
                                <include>**/RedisProcess.java</include>
                                <include>**/RedisSuite.java</include>
                                <include>**/Resources.java</include>
                                <include>**/SuiteComparison.java</include>
                            </testIncludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
