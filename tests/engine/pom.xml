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

    <artifactId>logkv-engine-tests</artifactId>
    <name>LogKV engine tests</name>
    <description>The tests of the engine that need the test kit, by subject.</description>

    <properties>
        <!-- Only tests: there is nothing to publish. -->
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <locales.skip>false</locales.skip>
        <!-- The longest module. -->
        <forkCount>2</forkCount>
        <!-- The concurrency tests must also meet optimized code. Hot methods
             then reach the optimizing compiler, at ten times its usual thresholds. -->
        <test.jit.late>-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000</test.jit.late>
        <test.concurrent>**/concurrency/*Test.java,**/*ThreadsTest.java</test.concurrent>
        <!-- So that a simulated mapping dies with its arena; the class path is the unnamed module. -->
        <test.jvm.args>--enable-native-access=ALL-UNNAMED</test.jvm.args>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-encryption</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>at.yawk.lz4</groupId>
            <artifactId>lz4-java</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-zstd</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.jetbrains.lincheck</groupId>
            <artifactId>lincheck</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- A FUSE file system that loses power, mounted by a child JVM; needs libfuse3 to run. -->
        <dependency>
            <groupId>org.cryptomator</groupId>
            <artifactId>jfuse</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- The contract of Java's maps as tests, which are written for JUnit 3. -->
        <dependency>
            <groupId>com.google.guava</groupId>
            <artifactId>guava-testlib</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <id>slow</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-test</id>
                                <configuration>
                                    <excludes>
                                        <exclude>**/*$*,${test.concurrent}</exclude>
                                    </excludes>
                                </configuration>
                            </execution>
                            <execution>
                                <id>test-concurrency</id>
                                <goals>
                                    <goal>test</goal>
                                </goals>
                                <configuration>
                                    <includes>
                                        <include>${test.concurrent}</include>
                                    </includes>
                                    <groups>${included.groups}</groups>
                                    <excludedGroups>${omitted.groups}</excludedGroups>
                                    <forkCount>1</forkCount>
                                    <argLine>-ea ${test.memory} ${test.jit.late} ${test.jvm.args}</argLine>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <id>all</id>
            <properties>
                <test.jit>${test.jit.late}</test.jit>
            </properties>
        </profile>

        <!-- Only orders the build, like the profile after-engine-tests of the benchmarks. -->
        <profile>
            <id>after-jcache</id>
            <activation>
                <property>
                    <name>!test</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-jcache</artifactId>
                    <version>${project.version}</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions>
                        <exclusion>
                            <groupId>*</groupId>
                            <artifactId>*</artifactId>
                        </exclusion>
                    </exclusions>
                </dependency>
            </dependencies>
        </profile>
        <!-- Mutation testing of one engine package with its own fast tests. Surviving mutants are
             listed in target/pit-reports. -->
        <profile>
            <id>mutations</id>
            <properties>
                <mutations.package>log</mutations.package>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.pitest</groupId>
                        <artifactId>pitest-maven</artifactId>
                        <version>1.30.2</version>
                        <dependencies>
                            <dependency>
                                <groupId>org.pitest</groupId>
                                <artifactId>pitest-junit5-plugin</artifactId>
                                <version>1.2.3</version>
                            </dependency>
                        </dependencies>
                        <configuration>
                            <crossModule>true</crossModule>
                            <targetClasses>
                                <param>dev.logkv.engine.${mutations.package}.*</param>
                            </targetClasses>
                            <targetTests>
                                <param>dev.logkv.engine.${mutations.package}.*Test</param>
                            </targetTests>
                            <excludedTestClasses>
                                <param>dev.logkv.engine.tree.version.ManifestCrashTest</param>
                                <param>dev.logkv.engine.tree.version.ManifestFaultTest</param>
                            </excludedTestClasses>
                            <jvmArgs>
                                <value>--enable-native-access=ALL-UNNAMED</value>
                                <value>-ea</value>
                                <value>-Dlogkv.effort=full</value>
                                <value>-Xmx1g</value>
                                <value>-Dlogkv.root=${maven.multiModuleProjectDirectory}</value>
                            </jvmArgs>
                            <threads>2</threads>
                            <outputFormats>
                                <param>XML</param>
                                <param>HTML</param>
                            </outputFormats>
                            <timestampedReports>false</timestampedReports>
                        </configuration>
                        <executions>
                            <execution>
                                <phase>test</phase>
                                <goals>
                                    <goal>mutationCoverage</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
