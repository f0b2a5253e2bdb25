DROP TRIGGER unsettled_subscriptions_are_tracked ON subscriptions;
DROP FUNCTION finops_track_unsettled();
DROP TABLE missing_subscriptions;
DROP TABLE unsettled_subscriptions;
