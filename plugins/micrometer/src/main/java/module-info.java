/** Publishes the metrics of LogKV stores to Micrometer. */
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
