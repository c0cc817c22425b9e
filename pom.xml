<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>dev.logkv</groupId>
    <artifactId>logkv-parent</artifactId>
    <version>${revision}</version>
    <packaging>pom</packaging>

    <name>LogKV</name>
    <description>A persistent, ordered key-value store for the JVM: an LSM tree whose write-ahead log is also its value log.</description>
    <url>${logkv.url}</url>

    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
            <distribution>repo</distribution>
        </license>
    </licenses>

    <developers>
        <developer>
            <name>The LogKV authors</name>
        </developer>
    </developers>

    <scm child.scm.connection.inherit.append.path="false"
         child.scm.url.inherit.append.path="false">
        <connection>scm:git:${logkv.url}</connection>
        <url>${logkv.url}</url>
    </scm>

    <!-- Here and in the profiles, each module follows those it depends on: .mvn/fast-build.sh relies on it. -->
    <modules>
        <module>packaging/bom</module>
        <module>engine</module>
        <module>tests/testkit</module>
        <module>plugins/zstd</module>
        <module>plugins/s3</module>
        <module>plugins/encryption</module>
        <module>plugins/micrometer</module>
        <module>server</module>
        <module>cluster</module>
        <module>plugins/lua</module>
        <module>cli</module>
        <module>plugins/kafka-streams</module>
        <module>plugins/jcache</module>
    </modules>

    <properties>
        <!-- The version of all modules. Change it with .ci/version.sh. -->
        <revision>0.10.0</revision>
        <!-- The URL of the source repository. Only -Ppublish requires it. -->
        <logkv.url/>

        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- Fixes the timestamps inside the jars, so that equal sources give equal bytes. -->
        <project.build.outputTimestamp>2027-01-10T00:00:00Z</project.build.outputTimestamp>

        <!-- Each module's build directory. ./dev, ./logkv and -Plint use others. -->
        <logkv.output>target</logkv.output>

        <jspecify.version>1.0.1</jspecify.version>
        <picocli.version>4.7.7</picocli.version>
        <jline.version>4.7.1</jline.version>
        <fastcsv.version>4.4.1</fastcsv.version>
        <commons-codec.version>1.23.0</commons-codec.version>
        <commons-io.version>2.22.0</commons-io.version>
        <jackson.version>3.3.1</jackson.version>
        <hash4j.version>0.32.0</hash4j.version>
        <lucene.version>10.6.1</lucene.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <jmh.version>1.37</jmh.version>
        <lz4.version>1.17.1</lz4.version>
        <!-- Later versions can call another library's Zstandard functions. See NativeLibrary in the module zstd. -->
        <zstd.version>1.5.7-17</zstd.version>
        <!-- Keep packaging/distribution/src/copyright in sync. -->
        <aws.version>2.61.10</aws.version>
        <tink.version>1.24.0</tink.version>
        <jedis.version>8.0.2</jedis.version>
        <lettuce.version>7.9.0.RELEASE</lettuce.version>
        <netty.version>4.2.22.Final</netty.version>
        <lua.version>1.0.0</lua.version>
        <ratis.version>3.3.1</ratis.version>
        <slf4j.version>2.0.20</slf4j.version>
        <micrometer.version>1.18.1</micrometer.version>
        <!-- The version that micrometer-registry-prometheus uses. -->
        <prometheus.version>1.10.0</prometheus.version>
        <junit.version>6.1.3</junit.version>
        <lincheck.version>3.7</lincheck.version>
        <jfuse.version>0.7.3</jfuse.version>
        <jazzer.version>0.30.0</jazzer.version>
        <assertj.version>3.27.7</assertj.version>
        <guava.version>33.8.0-jre</guava.version>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <google-java-format.version>2.0.0</google-java-format.version>

        <!-- Every default Error Prone check fails the build, except:
             MixedMutabilityReturnType, which reports every early return of an empty list;
             StringSplitter, which suggests a library that LogKV does not use;
             UnnecessaryParentheses, because they clarify bit arithmetic. -->
        <errorprone.off>-Xep:MixedMutabilityReturnType:OFF -Xep:StringSplitter:OFF -Xep:UnnecessaryParentheses:OFF</errorprone.off>
        <!-- An option of Error Prone, with which ./dev check limits it to the changed sources. -->
        <lint.scope/>
        <!-- ExcludedFieldAnnotations: fields that a framework injects. -->
        <nullaway.options>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.logkv -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ArgGroup,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec,org.junit.jupiter.api.io.TempDir</nullaway.options>

        <!-- How the flatten plugin treats <url> and <scm> in published POMs. -->
        <flatten.address>remove</flatten.address>

        <!-- Either property skips both compiling and running the tests. -->
        <maven.test.skip>false</maven.test.skip>
        <skipTests>${maven.test.skip}</skipTests>
        <!-- The JUnit tags of the tests that also run in other locales. -->
        <locales.groups>text</locales.groups>
        <!-- Modules with such tests set this to false, which a test enforces. -->
        <locales.skip>true</locales.skip>
        <!-- The JUnit tags of the tests that run only in other locales. -->
        <locales.only/>
        <!-- The JUnit tags that the run in the default locale omits. A module can override it. -->
        <excluded.groups>${locales.only}</excluded.groups>
        <!-- The JUnit tags that every run omits; it cannot be empty. Profiles and ./dev check set it. -->
        <omitted.groups>no-such-tag</omitted.groups>
        <!-- The JUnit tags that every run requires. -->
        <included.groups>any() | none()</included.groups>
        <!-- Whether SlowTestReporter names the classes that have outgrown their tags. -->
        <test.timed>false</test.timed>
        <!-- The slow tests of third parties, which have no tags, if the run omits them; it cannot be empty. -->
        <omitted.classes>none</omitted.classes>
        <!-- The heap of every test JVM. The profile "linux" sets its pages. -->
        <test.memory>-Xmx1g -XX:+UseSerialGC ${test.pages}</test.memory>
        <test.pages/>
        <!-- Extra options for the test JVM, set per module. -->
        <test.jvm.args/>
        <!-- Short tests end before the optimizing compiler pays off. Empty for both compilers. -->
        <test.jit>-XX:TieredStopAtLevel=1</test.jit>
        <!-- Test JVMs per module. Each one pays for class loading and JIT compilation again. -->
        <forkCount>1</forkCount>
        <!-- Compiled into the tests of every module, because the engine cannot depend on the test kit. -->
        <test.shared>${maven.multiModuleProjectDirectory}/tests/testkit/src/shared</test.shared>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-testkit</artifactId>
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
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-cli</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jspecify</groupId>
                <artifactId>jspecify</artifactId>
                <version>${jspecify.version}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jline</groupId>
                <artifactId>jline-reader</artifactId>
                <version>${jline.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jline</groupId>
                <artifactId>jline-terminal-ffm</artifactId>
                <version>${jline.version}</version>
            </dependency>
            <dependency>
                <groupId>de.siegmar</groupId>
                <artifactId>fastcsv</artifactId>
                <version>${fastcsv.version}</version>
            </dependency>
            <dependency>
                <groupId>commons-codec</groupId>
                <artifactId>commons-codec</artifactId>
                <version>${commons-codec.version}</version>
            </dependency>
            <dependency>
                <groupId>commons-io</groupId>
                <artifactId>commons-io</artifactId>
                <version>${commons-io.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.core</groupId>
                <artifactId>jackson-core</artifactId>
                <version>${jackson.version}</version>
            </dependency>
            <dependency>
                <groupId>tools.jackson.core</groupId>
                <artifactId>jackson-databind</artifactId>
                <version>${jackson.version}</version>
            </dependency>
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${hdrhistogram.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.logkv</groupId>
                <artifactId>logkv-benchmarks</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>at.yawk.lz4</groupId>
                <artifactId>lz4-java</artifactId>
                <version>${lz4.version}</version>
            </dependency>
            <dependency>
                <groupId>com.github.luben</groupId>
                <artifactId>zstd-jni</artifactId>
                <version>${zstd.version}</version>
            </dependency>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.assertj</groupId>
                <artifactId>assertj-core</artifactId>
                <version>${assertj.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jetbrains.lincheck</groupId>
                <artifactId>lincheck</artifactId>
                <version>${lincheck.version}</version>
            </dependency>
            <dependency>
                <groupId>org.cryptomator</groupId>
                <artifactId>jfuse</artifactId>
                <version>${jfuse.version}</version>
            </dependency>
            <dependency>
                <groupId>com.google.guava</groupId>
                <artifactId>guava-testlib</artifactId>
                <version>${guava.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <!-- Users inherit these annotations, because Kotlin needs their classes to compile against the API.
             No module needs them at run time (requires static). -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <directory>${project.basedir}/${logkv.output}</directory>
        <!-- Omits the version from jar names in target/, so that the launcher can find them. -->
        <finalName>${project.artifactId}</finalName>

        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <resource>
                <directory>${maven.multiModuleProjectDirectory}</directory>
                <targetPath>META-INF</targetPath>
                <includes>
                    <include>LICENSE</include>
                </includes>
            </resource>
        </resources>
        <testResources>
            <testResource>
                <directory>src/test/resources</directory>
            </testResource>
            <testResource>
                <directory>${test.shared}/resources</directory>
            </testResource>
        </testResources>

        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                    <configuration>
                        <archive>
                            <manifest>
                                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                            </manifest>
                        </archive>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-site-plugin</artifactId>
                    <version>3.22.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
            </plugins>
        </pluginManagement>

        <plugins>
            <!-- No toolchain: the formatter and the jar tool run in Maven's own JVM, which must therefore
                 be 25 or newer anyway. ./mvnw finds one; this rule explains the failure otherwise. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>require-jdk</id>
                        <phase>validate</phase>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireJavaVersion>
                                    <version>[25,)</version>
                                    <message>Maven must run on JDK 25 or newer: use ./mvnw, which finds one, or set JAVA_HOME.</message>
                                </requireJavaVersion>
                                <requireMavenVersion>
                                    <version>[3.10,)</version>
                                    <message>The build needs Maven 3.10 or newer: use ./mvnw, which downloads it.</message>
                                </requireMavenVersion>
                                <!-- A mistyped profile would otherwise skip its tests, and pass. -->
                                <requireProfileIdsExist/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>3.12.0</version>
                <configuration>
                    <java>
                        <includes>
                            <include>src/*/java/**/*.java</include>
                        </includes>
                        <googleJavaFormat>
                            <version>${google-java-format.version}</version>
                            <style>AOSP</style>
                        </googleJavaFormat>
                    </java>
                </configuration>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.16.0</version>
                <configuration>
                    <proc>none</proc>
                </configuration>
                <executions>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <!-- Tests share the packages they test, so they use the class path. -->
                            <useModulePath>false</useModulePath>
                            <skip>${skipTests}</skip>
                            <compileSourceRoots>
                                <root>${project.build.testSourceDirectory}</root>
                                <root>${test.shared}/java</root>
                            </compileSourceRoots>
                        </configuration>
                    </execution>
                </executions>
            </plugin>

            <!-- The libraries are installed with their sources, from which an IDE shows the Javadoc.
                 The phase spares the builds that end with "package". -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-source-plugin</artifactId>
                <version>3.5.0</version>
                <configuration>
                    <skipSource>${maven.deploy.skip}</skipSource>
                    <archive>
                        <manifest>
                            <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                        </manifest>
                    </archive>
                </configuration>
                <executions>
                    <execution>
                        <id>sources</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>jar-no-fork</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>

            <!-- This POM is not published, since no published POM has it as its parent. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-install-plugin</artifactId>
                <inherited>false</inherited>
                <configuration>
                    <skip>true</skip>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-deploy-plugin</artifactId>
                <inherited>false</inherited>
                <configuration>
                    <skip>true</skip>
                </configuration>
            </plugin>

            <!-- Published POMs are flattened: they have no parent, version properties or
                 build-only settings. -->
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
                <version>1.10.2</version>
                <configuration>
                    <flattenMode>ossrh</flattenMode>
                    <pomElements>
                        <url>${flatten.address}</url>
                        <scm>${flatten.address}</scm>
                    </pomElements>
                    <outputDirectory>${project.build.directory}</outputDirectory>
                    <flattenedPomFilename>published-pom.xml</flattenedPomFilename>
                </configuration>
                <executions>
                    <execution>
                        <id>flatten</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>flatten</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>

            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <version>3.7.0</version>
                <configuration>
                    <useModulePath>false</useModulePath>
                    <reuseForks>true</reuseForks>
                    <argLine>-ea ${test.memory} ${test.jit} ${test.jvm.args}</argLine>
                    <trimStackTrace>false</trimStackTrace>
                    <systemPropertyVariables>
                        <!-- The directory of this pom, for tests that read the sources. -->
                        <logkv.root>${maven.multiModuleProjectDirectory}</logkv.root>
                        <logkv.test.timed>${test.timed}</logkv.test.timed>
                    </systemPropertyVariables>
                </configuration>
                <executions>
                    <execution>
                        <id>default-test</id>
                        <configuration>
                            <groups>${included.groups}</groups>
                            <excludedGroups>${excluded.groups},${omitted.groups}</excludedGroups>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- All locale hazards in one JVM: Turkish case mapping, Arabic digits and decimal
                             separator, a half-hour UTC offset, and a process that decodes only ASCII. -->
                        <id>test-locales</id>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <skip>${locales.skip}</skip>
                            <forkCount>1</forkCount>
                            <groups>(${locales.groups}) &amp; (${included.groups})</groups>
                            <excludedGroups>${omitted.groups}</excludedGroups>
                            <failIfNoTests>false</failIfNoTests>
                            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
                            <argLine>-ea ${test.memory} ${test.jit} ${test.jvm.args} -Duser.language=tr -Duser.country=TR -Duser.language.format=ar -Duser.country.format=EG -Duser.timezone=Asia/Kolkata -Dfile.encoding=COMPAT</argLine>
                            <environmentVariables>
                                <LC_ALL>C</LC_ALL>
                            </environmentVariables>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- The format check, javac's warnings, Error Prone and NullAway. They see only what is
             compiled, so this build has its own directory. -->
        <profile>
            <id>lint</id>
            <properties>
                <logkv.output>target/lint</logkv.output>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>com.diffplug.spotless</groupId>
                        <artifactId>spotless-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>check-format</id>
                                <phase>validate</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <!-- javac runs in Maven's JVM, where it warms up only once. .mvn/jvm.config
                                 exports the compiler internals that Error Prone uses. -->
                            <showWarnings>true</showWarnings>
                            <compilerArgs>
                                <!-- The exports lint is off: it warns about JSpecify annotations in the public API,
                                     but users can load the classes without them. So is try, because many resources
                                     are only held. -->
                                <arg>-Xlint:all,-exports,-try</arg>
                                <arg>-Werror</arg>
                                <arg>-XDcompilePolicy=simple</arg>
                                <arg>--should-stop=ifError=FLOW</arg>
                            </compilerArgs>
                            <!-- javac requires each as a single argument on one line. Tests get only the
                                 error-level checks, because the others would double their compile time. -->
                            <compilerArgument>-Xplugin:ErrorProne ${errorprone.off} ${nullaway.options} ${lint.scope}</compilerArgument>
                            <testCompilerArgument>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:OFF ${lint.scope}</testCompilerArgument>
                            <annotationProcessorPaths>
                                <path>
                                    <groupId>com.google.errorprone</groupId>
                                    <artifactId>error_prone_core</artifactId>
                                    <version>${errorprone.version}</version>
                                </path>
                                <path>
                                    <groupId>com.uber.nullaway</groupId>
                                    <artifactId>nullaway</artifactId>
                                    <version>${nullaway.version}</version>
                                </path>
                            </annotationProcessorPaths>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Huge pages save CPU time. Where they are disabled, the JVM would warn on standard output. -->
        <profile>
            <id>linux</id>
            <activation>
                <os>
                    <name>linux</name>
                </os>
            </activation>
            <properties>
                <test.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.pages>
            </properties>
        </profile>
        <!-- The modules that publish nothing, which installing the libraries does not need. -->
        <profile>
            <id>unpublished</id>
            <activation>
                <property>
                    <name>skipTests</name>
                    <value>!true</value>
                </property>
            </activation>
            <modules>
                <module>tests/engine</module>
                <module>tests/cluster</module>
                <module>benchmarks</module>
            </modules>
        </profile>
        <!-- ./dev marks the modules that it builds only as dependencies. -->
        <profile>
            <id>skip-tests</id>
            <activation>
                <property>
                    <name>logkv.output</name>
                    <value>target/dev</value>
                </property>
                <file>
                    <exists>${basedir}/target/dev/skip-tests</exists>
                </file>
            </activation>
            <properties>
                <skipTests>true</skipTests>
            </properties>
        </profile>
        <!-- Many tests provoke warnings. Unless -Dtest selects tests, their output goes to
             target/surefire-reports instead of the console. -->
        <profile>
            <id>quiet</id>
            <activation>
                <property>
                    <name>!test</name>
                </property>
            </activation>
            <properties>
                <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
                <!-- A whole build runs these once, in the locales that are harder to pass in. -->
                <locales.only>text</locales.only>
                <omitted.groups>long,slow</omitted.groups>
                <test.timed>true</test.timed>
                <omitted.classes>org/jsr107/**</omitted.classes>
            </properties>
        </profile>
        <!-- Adds the slow tests that verify leaves to CI. -->
        <profile>
            <id>slow</id>
            <properties>
                <omitted.classes>none</omitted.classes>
                <omitted.groups>long</omitted.groups>
            </properties>
        </profile>

        <!-- Only the tests that CI leaves to the gate. -->
        <profile>
            <id>long</id>
            <properties>
                <omitted.classes>none</omitted.classes>
                <test.timed>false</test.timed>
                <included.groups>long</included.groups>
                <omitted.groups>no-such-tag</omitted.groups>
            </properties>
        </profile>

        <!-- Adds the slow and the long tests. -->
        <profile>
            <id>all</id>
            <properties>
                <omitted.classes>none</omitted.classes>
                <test.timed>false</test.timed>
                <omitted.groups>no-such-tag</omitted.groups>
            </properties>
        </profile>

        <!-- Adds what a public Maven repository requires. See RELEASING.md. -->
        <profile>
            <id>publish</id>
            <properties>
                <flatten.address>resolve</flatten.address>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-enforcer-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>require-address</id>
                                <phase>validate</phase>
                                <goals>
                                    <goal>enforce</goal>
                                </goals>
                                <configuration>
                                    <rules>
                                        <requireProperty>
                                            <property>logkv.url</property>
                                            <regex>https://.+</regex>
                                            <message>Publishing requires the URL of the source repository: -Dlogkv.url=https://...</message>
                                            <regexMessage>Publishing requires the URL of the source repository: -Dlogkv.url=https://...</regexMessage>
                                        </requireProperty>
                                    </rules>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>

        <!-- The Javadoc, for the site. Publishing sets logkv.url, and thus includes it. -->
        <profile>
            <id>javadoc</id>
            <activation>
                <property>
                    <name>logkv.url</name>
                </property>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-resources-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>javadoc-licence</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>copy-resources</goal>
                                </goals>
                                <configuration>
                                    <outputDirectory>${project.build.directory}/reports/apidocs/META-INF</outputDirectory>
                                    <resources>
                                        <resource>
                                            <directory>${maven.multiModuleProjectDirectory}</directory>
                                            <includes>
                                                <include>LICENSE</include>
                                            </includes>
                                        </resource>
                                    </resources>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>3.12.0</version>
                        <configuration>
                            <archive>
                                <manifest>
                                    <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                                </manifest>
                            </archive>
                            <bottom>Licensed under the Apache License, Version 2.0.</bottom>
                            <quiet>true</quiet>
                            <doclint>all,-missing</doclint>
                            <!-- Internal packages, exported only to other LogKV modules. -->
                            <excludePackageNames>dev.logkv.engine.*</excludePackageNames>
                            <!-- Avoids network access to anything but Maven repositories. -->
                            <detectJavaApiLink>false</detectJavaApiLink>
                        </configuration>
                        <executions>
                            <execution>
                                <id>javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Runs all tests in other locales. The default build runs only those tagged "text" there. -->
        <profile>
            <id>locales</id>
            <properties>
                <omitted.classes>none</omitted.classes>
                <test.timed>false</test.timed>
                <omitted.groups>no-such-tag</omitted.groups>
                <locales.groups>any() | none()</locales.groups>
                <locales.skip>false</locales.skip>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-test</id>
                                <configuration>
                                    <skip>true</skip>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Runs only the fuzz tests, under Jazzer, a fuzzer with native code that the default build
             does not use. See docs/internals/testing.md. -->
        <profile>
            <id>fuzz</id>
            <properties>
                <omitted.groups>no-such-tag</omitted.groups>
                <test>*FuzzTest</test>
                <test.jit/>
                <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
                <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
            </properties>
            <dependencies>
                <dependency>
                    <groupId>com.code-intelligence</groupId>
                    <artifactId>jazzer</artifactId>
                    <version>${jazzer.version}</version>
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
                                <logkv.suite>fuzz</logkv.suite>
                                <logkv.test.timeoutSeconds>14400</logkv.test.timeoutSeconds>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- The tests of real libraries, which need other programs. See docs/guides/applications.md. -->
        <profile>
            <id>applications</id>
            <modules>
                <module>tests/applications</module>
            </modules>
        </profile>
        <!-- Packages the CLI as archives and a Debian package, in packaging/distribution/target. -->
        <profile>
            <id>distribution</id>
            <modules>
                <module>packaging/distribution</module>
            </modules>
        </profile>
        <!-- Adapters for other engines, and microbenchmarks: 130 MB of libraries that the default
             build does not need. Built by benchmarks/run.sh. -->
        <profile>
            <id>benchmarks</id>
            <modules>
                <module>benchmarks</module>
                <module>benchmarks/peers</module>
                <module>benchmarks/micro</module>
            </modules>
        </profile>
    </profiles>
</project>
