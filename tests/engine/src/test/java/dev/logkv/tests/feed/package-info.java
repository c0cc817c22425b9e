/** Tests of change feeds and of the holds that retain the log for them. */
package dev.logkv.tests.feed;
