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

    <artifactId>logkv-benchmarks</artifactId>
    <name>LogKV benchmarks</name>
    <description>The engine and its peers, side by side in one run.</description>

    <properties>
        <!-- Not published. -->
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- ShapeGrowthTest counts allocated bytes, which must not depend on escape analysis. -->
        <test.jvm.args>-XX:-DoEscapeAnalysis</test.jvm.args>
    </properties>

    <dependencies>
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
            <artifactId>logkv-testkit</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <!-- Records every latency in bounded memory, without losing the tail. -->
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <!-- Passes results from the measured JVMs to the parent, and writes results.json. -->
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <!-- The benchmarks of indexes and queries find it through JDBC. -->
        <dependency>
            <groupId>org.xerial</groupId>
            <artifactId>sqlite-jdbc</artifactId>
            <version>3.55.0.0</version>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.lucene</groupId>
            <artifactId>lucene-core</artifactId>
            <version>${lucene.version}</version>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- For run.sh's class path, which takes the engine from engine/target. -->
                        <id>copy-libraries</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                            <includeScope>runtime</includeScope>
                            <excludeGroupIds>dev.logkv</excludeGroupIds>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- For run.sh compare, which compiles the engine of another commit. -->
                        <id>copy-annotations</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/annotations</outputDirectory>
                            <includeGroupIds>org.jspecify</includeGroupIds>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Only orders the build. A thread that finishes a module takes one that was ready before,
             so these tests would otherwise delay the long chain from the server to the command line. -->
        <profile>
            <id>after-engine-tests</id>
            <activation>
                <property>
                    <name>!skipTests</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>dev.logkv</groupId>
                    <artifactId>logkv-engine-tests</artifactId>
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
    </profiles>
</project>
