/** Redis clients with their default settings, on each topology of LogKV and of Redis. */
package dev.logkv.tests.applications.defaults;
