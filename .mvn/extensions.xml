<?xml version="1.0" encoding="UTF-8"?>
<extensions>
    <!-- The "smart" builder of maven.config. It starts the longest chain of modules first; Maven's
         own builder leaves that chain to run alone at the end. -->
    <extension>
        <groupId>io.takari.maven</groupId>
        <artifactId>takari-smart-builder</artifactId>
        <version>1.2.0</version>
    </extension>
</extensions>
