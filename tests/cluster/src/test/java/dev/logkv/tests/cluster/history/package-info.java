/** What clients asked and were told, and the checks of those histories. */
package dev.logkv.tests.cluster.history;
