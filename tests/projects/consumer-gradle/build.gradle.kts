// A Gradle project that declares only LogKV, with the repositories of docs/start/installing.md.
plugins { application }

repositories { mavenLocal(); mavenCentral() }

dependencies {
    implementation(platform("dev.logkv:logkv-bom:${property("logkvVersion")}"))
    implementation("dev.logkv:logkv")
}

application { mainClass = "example.Main" }
