{{meter_doubts}}
   AND held
 ORDER BY meter, hour, namespace, class, cause;
