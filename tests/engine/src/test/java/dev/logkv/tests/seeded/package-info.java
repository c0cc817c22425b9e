/** Tests of the tests: known bugs are compiled into the engine, and the suites must find each. */
package dev.logkv.tests.seeded;
