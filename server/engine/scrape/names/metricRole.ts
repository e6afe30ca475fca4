/** What a metric family counts, whatever its name in a release. */

export type MetricRole =
  | 'lists'
  | 'fetched'
  | 'evaluated'
  | 'returned'
  | 'listSeconds'
  | 'listCount'
  | 'requests'
  | 'requestErrors'
  | 'requestSeconds'
  | 'requestCount'
  | 'decodeErrors'
  | 'cacheLists'
  | 'cacheFetched'
  | 'cacheReturned'
  | 'consistentReads'
  /** Requests of clients, with their verb as `operation`. */
  | 'apiRequests'
  | 'apiSeconds'
  | 'apiTimed'
  | 'apiBytes'
  /** Requests other than lists and watches, with their subresource or path as `index`. */
  | 'otherRequests'
  | 'otherSeconds'
  | 'otherTimed'
  | 'otherBytes'
  /** Requests that took at most the seconds in `status`; see `BUCKET_SECONDS`. */
  | 'otherWithin'
  /** Bytes of the bodies of writes, with `create`, `update` or `patch` as `operation`. */
  | 'bodyBytes'
  /** Requests that the server sent to itself. */
  | 'selfRequests'
  /** Access checks, with the result as `status`. Only these count requests that get 401 or 403. */
  | 'authentications'
  | 'authorizations'
  /** Admission webhooks, by name in `index`. Rejections have their error type as `status`. */
  | 'webhookCalls'
  | 'webhookSeconds'
  | 'webhookRejections'
  | 'webhookFailOpen'
  /** Rejections and ignored failures, under the metric names that 1.38 deprecates. */
  | 'webhookRejectionsOld'
  | 'webhookFailOpenOld'
  /** Conversion and authorization webhooks, with the name as `index` and the result as `status`. */
  | 'conversionCalls'
  | 'conversionSeconds'
  | 'auditErrors'
  | 'authorizerCalls'
  | 'authorizerSeconds'
  /** Checks of tokens that were not cached. No counter names an authentication webhook. */
  | 'tokenChecks'
  | 'tokenSeconds'
  /** Writes that admission refused, with the plugin as `index`. */
  | 'admissionRejections'
  /** Requests that the aggregator could not pass on, with their group as `index`. */
  | 'aggregatorErrors'
  /** Requests that flow control answered with 429. `faultCounters` derives the other 429s. */
  | 'terminations'
  | 'otherRejections'
  /** Reads that waited for a watch cache to reach their revision. */
  | 'cacheWaits'
  | 'cacheWaitSeconds'
  /** Flow control's rejections, and how long the other requests ran, with `LEVEL/FLOWSCHEMA` as `index`. */
  | 'flowRejections'
  | 'flowSeconds'
  | 'initialEvents'
  /** All events that watches sent, and their bytes. */
  | 'watchEvents'
  | 'watchBytes'
  /** Comparisons of a watch cache with etcd. */
  | 'cacheChecks'
  /** How often a watch cache was filled from etcd. */
  | 'cacheFills'
  /** Flow control observes its queues once in each nanosecond, so their count is a clock. */
  | 'nanoseconds'
  /** How many objects are stored, and their size. */
  | 'stored'
  /** A sample that is kept unchanged, with all labels. */
  | 'sample'
  | 'start'
  | 'lastGc'
  | 'gate'
  | 'build';
