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

    <artifactId>logkv-cli</artifactId>
    <name>LogKV command line</name>
    <description>The logkv command.</description>

    <properties>
        <!-- It is published as an archive and a package, not for programs to depend on. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <locales.skip>false</locales.skip>
        <!-- This module ends the build, and one JVM would leave a core idle. -->
        <forkCount>2</forkCount>
        <!-- In Git Bash, picocli would color the help although it is captured. -->
        <test.jvm.args>-Dpicocli.ansi=false --enable-native-access=ALL-UNNAMED</test.jvm.args>
    </properties>

    <dependencies>
        <!-- The command ships without the annotations, which only compilers need. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-zstd</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-server</artifactId>
        </dependency>
        <!-- Ratis logs through SLF4J, and that through the JDK. -->
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-jdk14</artifactId>
            <version>${slf4j.version}</version>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jline</groupId>
            <artifactId>jline-reader</artifactId>
        </dependency>
        <!-- JLine's terminal through java.lang.foreign: no native library to unpack. -->
        <dependency>
            <groupId>org.jline</groupId>
            <artifactId>jline-terminal-ffm</artifactId>
        </dependency>
        <!-- CSV as RFC 4180 has it, with the line of every record; 100 KB, depends on nothing. -->
        <dependency>
            <groupId>de.siegmar</groupId>
            <artifactId>fastcsv</artifactId>
        </dependency>
        <!-- Byte order marks and transcoding; depends on nothing. -->
        <dependency>
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
        </dependency>
        <!-- JSON as a stream of tokens: records and statistics need no data binding. Depends on
             nothing. -->
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- The tests use only its hash slots, as a reference. -->
        <dependency>
            <groupId>redis.clients</groupId>
            <artifactId>jedis</artifactId>
            <version>${jedis.version}</version>
            <scope>test</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifest>
                            <mainClass>dev.logkv.cli.Main</mainClass>
                            <!-- For 'java -jar' in a directory with all jars, as in the distribution. -->
                            <addClasspath>true</addClasspath>
                            <useUniqueVersions>false</useUniqueVersions>
                        </manifest>
                        <manifestEntries>
                            <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <!-- The launcher runs the jars of lib, and selects them by the lists of src/main/launcher/jars.list.
                     Each dependency of this module must be a root of one list, which JarListsTest checks. -->
                <configuration>
                    <includeScope>runtime</includeScope>
                    <excludeGroupIds>org.jspecify</excludeGroupIds>
                    <prefix>lib</prefix>
                    <fileSeparator>/</fileSeparator>
                    <pathSeparator>,</pathSeparator>
                </configuration>
                <executions>
                    <execution>
                        <!-- Goals on Maven's command line do not get these settings. -->
                        <id>default-cli</id>
                        <configuration combine.self="override"/>
                    </execution>
                    <execution>
                        <id>list-core</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.core</outputProperty>
                            <graphRoots>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv</artifactId></root>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-zstd</artifactId></root>
                                <root><groupId>info.picocli</groupId><artifactId>picocli</artifactId></root>
                                <root><groupId>org.jline</groupId><artifactId>jline-reader</artifactId></root>
                                <root><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId></root>
                                <root><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId></root>
                                <root><groupId>commons-io</groupId><artifactId>commons-io</artifactId></root>
                                <root><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <id>list-server</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.server</outputProperty>
                            <graphRoots>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-server</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <id>list-node</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.node</outputProperty>
                            <excludeGroupIds>org.jspecify,org.slf4j</excludeGroupIds>
                            <graphRoots>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-cluster</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <id>list-scripts</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.scripts</outputProperty>
                            <graphRoots>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-lua</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <id>list-storage</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.storage</outputProperty>
                            <excludeGroupIds>org.jspecify,org.slf4j</excludeGroupIds>
                            <graphRoots>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-s3</artifactId></root>
                                <root><groupId>dev.logkv</groupId><artifactId>logkv-encryption</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Each root is resolved alone, so Ratis and the AWS SDK would list their own versions of SLF4J. -->
                        <id>list-logging</id>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <outputProperty>jars.logging</outputProperty>
                            <graphRoots>
                                <root><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId></root>
                            </graphRoots>
                        </configuration>
                    </execution>
                    <execution>
                        <id>copy-libraries</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                            <goal>copy</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                            <artifactItems>
                                <item>
                                    <groupId>${project.groupId}</groupId>
                                    <artifactId>${project.artifactId}</artifactId>
                                    <version>${project.version}</version>
                                </item>
                            </artifactItems>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <executions>
                    <execution>
                        <id>write-lists</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>copy-resources</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}</outputDirectory>
                            <resources>
                                <resource>
                                    <directory>src/main/launcher</directory>
                                    <filtering>true</filtering>
                                </resource>
                            </resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
                <configuration>
                    <embedBuildProfileDependencies>true</embedBuildProfileDependencies>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Cluster nodes, scripts, S3 and encryption. The launcher builds without them until a command needs one. -->
        <profile>
            <id>server-extensions</id>
            <activation>
                <property>
                    <name>logkv.launcher</name>
                    <value>!core</value>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-cluster</artifactId>
                    <scope>runtime</scope>
                </dependency>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-lua</artifactId>
                    <scope>runtime</scope>
                </dependency>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-s3</artifactId>
                    <scope>runtime</scope>
                </dependency>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-encryption</artifactId>
                    <scope>runtime</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
