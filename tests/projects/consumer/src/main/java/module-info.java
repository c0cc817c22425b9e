module example {
    requires dev.logkv;
}
