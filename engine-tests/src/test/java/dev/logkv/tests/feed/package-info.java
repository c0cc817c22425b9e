/** Change feeds, and the holds that retain the log for them. */
package dev.logkv.tests.feed;
