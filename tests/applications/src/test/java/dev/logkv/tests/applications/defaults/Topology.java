package dev.logkv.tests.applications.defaults;

/** How a client finds its servers. */
enum Topology {
    STANDALONE,
    SENTINEL,
    CLUSTER
}
