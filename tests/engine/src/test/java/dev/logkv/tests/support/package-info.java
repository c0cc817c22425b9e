/** Fixtures and child programs that several test packages share. */
package dev.logkv.tests.support;
