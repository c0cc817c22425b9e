/** Fixtures and child programs that the tests of several subjects share. */
package dev.logkv.tests.support;
