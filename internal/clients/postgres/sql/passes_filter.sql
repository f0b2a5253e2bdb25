-- Whether a row of usage passes a SourceFilter. It must hold for every row that match_sources.sql can select: each alias
-- there is a prefix of the controller or the pod. Listing the hours lets the primary key find a namespace without
-- reading the others, if the remaining lists are NULL.
(@namespaces::text[] IS NULL
 OR hour = ANY (@hours::timestamptz[])
    AND (namespace = ANY (@namespaces::text[])
         OR @kinds::text[] IS NOT NULL AND lower(controller_kind) = ANY (@kinds::text[])
         OR @pods::text[] IS NOT NULL AND (pod = ANY (@pods::text[]) OR split_part(pod, ' ', 1) = ANY (@pods::text[]))
         OR @controllers::text[] IS NOT NULL
            AND (controller = ANY (@controllers::text[])
                 OR lower(controller_kind) IN ('job', 'rollout')
                    AND (controller ^@ ANY (@controllers::text[]) OR pod ^@ ANY (@controllers::text[])))))
