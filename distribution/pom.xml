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

    <artifactId>logkv-distribution</artifactId>
    <name>LogKV distribution</name>
    <description>The logkv command as an archive and as a Debian package.</description>

    <properties>
        <!-- Not published to Maven repositories. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>

        <unpacked>${project.build.directory}/logkv-${project.version}/logkv-${project.version}</unpacked>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.logkv</groupId>
            <artifactId>logkv-cli</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <compilerArgs combine.children="append">
                        <!-- The CLI jar's Class-Path lists jars that are only next to it once installed. -->
                        <arg>-Xlint:-path</arg>
                    </compilerArgs>
                </configuration>
            </plugin>

            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <version>3.6.3</version>
                <executions>
                    <execution>
                        <id>system-files</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>java</goal>
                        </goals>
                        <configuration>
                            <mainClass>dev.logkv.distribution.SystemFiles</mainClass>
                            <arguments>
                                <argument>${project.build.directory}/system</argument>
                                <argument>${project.version}</argument>
                                <argument>${project.build.outputTimestamp}</argument>
                                <argument>${maven.multiModuleProjectDirectory}/CHANGELOG.md</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-assembly-plugin</artifactId>
                <version>3.7.1</version>
                <executions>
                    <execution>
                        <id>archive</id>
                        <phase>package</phase>
                        <goals>
                            <goal>single</goal>
                        </goals>
                        <configuration>
                            <finalName>logkv-${project.version}</finalName>
                            <appendAssemblyId>false</appendAssemblyId>
                            <attach>false</attach>
                            <descriptors>
                                <descriptor>src/main/assembly/archive.xml</descriptor>
                            </descriptors>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.vafer</groupId>
                <artifactId>jdeb</artifactId>
                <version>1.14</version>
                <executions>
                    <execution>
                        <id>debian-package</id>
                        <phase>package</phase>
                        <goals>
                            <goal>jdeb</goal>
                        </goals>
                        <configuration>
                            <name>logkv</name>
                            <controlDir>${project.basedir}/src/deb</controlDir>
                            <deb>${project.build.directory}/[[name]]_[[version]]_all.deb</deb>
                            <attach>false</attach>
                            <dataSet>
                                <data>
                                    <src>${unpacked}</src>
                                    <type>directory</type>
                                    <includes>lib/**,launcher/**</includes>
                                    <excludes>launcher/find-jdk25.sh</excludes>
                                    <mapper>
                                        <type>perm</type>
                                        <prefix>/usr/share/logkv</prefix>
                                    </mapper>
                                </data>
                                <data>
                                    <src>${unpacked}</src>
                                    <type>directory</type>
                                    <includes>bin/**,launcher/find-jdk25.sh</includes>
                                    <mapper>
                                        <type>perm</type>
                                        <prefix>/usr/share/logkv</prefix>
                                        <filemode>755</filemode>
                                    </mapper>
                                </data>
                                <data>
                                    <type>link</type>
                                    <linkName>/usr/bin/logkv</linkName>
                                    <linkTarget>../share/logkv/bin/logkv</linkTarget>
                                    <symlink>true</symlink>
                                </data>
                                <data>
                                    <src>${unpacked}/share/bash-completion</src>
                                    <type>directory</type>
                                    <mapper>
                                        <type>perm</type>
                                        <prefix>/usr/share/bash-completion</prefix>
                                    </mapper>
                                </data>
                                <data>
                                    <src>${project.build.directory}/system/logkv.1.gz</src>
                                    <type>file</type>
                                    <dst>/usr/share/man/man1/logkv.1.gz</dst>
                                </data>
                                <data>
                                    <src>${project.build.directory}/system/changelog.gz</src>
                                    <type>file</type>
                                    <dst>/usr/share/doc/logkv/changelog.gz</dst>
                                </data>
                                <data>
                                    <src>${project.basedir}/src/copyright</src>
                                    <type>file</type>
                                    <dst>/usr/share/doc/logkv/copyright</dst>
                                </data>
                            </dataSet>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
