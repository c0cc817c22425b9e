<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>archive</id>
    <formats>
        <!-- The Debian package is built from this directory. -->
        <format>dir</format>
        <format>tar.gz</format>
    </formats>
    <baseDirectory>logkv-${project.version}</baseDirectory>
    <componentDescriptors>
        <componentDescriptor>command.xml</componentDescriptor>
    </componentDescriptors>
    <files>
        <file>
            <source>${maven.multiModuleProjectDirectory}/logkv.cmd</source>
            <outputDirectory>bin</outputDirectory>
            <fileMode>0644</fileMode>
        </file>
        <file>
            <source>${project.build.directory}/zstd/portable/zstd-jni-${zstd.version}.jar</source>
            <outputDirectory>lib</outputDirectory>
            <fileMode>0644</fileMode>
        </file>
    </files>
</assembly>
