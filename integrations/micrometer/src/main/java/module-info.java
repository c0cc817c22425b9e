/** The figures of LogKV's stores as meters of Micrometer. */
@SuppressWarnings({
    "requires-automatic",
    "requires-transitive-automatic"
}) // Micrometer only has an automatic module name
module dev.logkv.micrometer {
    requires transitive dev.logkv;
    requires transitive micrometer.core;
    requires static org.jspecify;

    exports dev.logkv.micrometer;
}
